import{a as o}from"./part-UAP2G5ER.js";import"./part-ULUUQASZ.js";import"./part-IS2TOOME.js";import"./part-NBJ7DMMM.js";export{o as testCalls};
