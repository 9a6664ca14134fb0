import{a as o}from"./part-S2EE27DG.js";import"./part-YHRWVQ6R.js";import"./part-TDY7ZWIE.js";export{o as testCalls};
