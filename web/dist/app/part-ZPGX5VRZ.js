import{a as o,b as r}from"./part-OXPJWS7X.js";import"./part-GP5BSZFF.js";import"./part-DEGR7SGF.js";import"./part-TDY7ZWIE.js";export{o as Report,r as ReportMessage};
