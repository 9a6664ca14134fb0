import{a as o,b as r}from"./part-NAJNWAO5.js";import"./part-KIBYUKDC.js";import"./part-RCGW2TEY.js";import"./part-3ZUBZ5Q3.js";export{o as Report,r as ReportMessage};
