import{a as o}from"./part-CC7E34YT.js";import"./part-HQWUPZGD.js";import"./part-NAKBXJVA.js";export{o as testCalls};
