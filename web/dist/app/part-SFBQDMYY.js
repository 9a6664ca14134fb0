import{a}from"./part-H6AWVRFQ.js";import"./part-YLWTB7YJ.js";import"./part-AYHZPDM5.js";export{a as notebookOf};
