import{a}from"./part-AVFYKFSL.js";import"./part-JAX4EREP.js";import"./part-SDF3Y32G.js";import"./part-AYHZPDM5.js";export{a as notebookOf};
