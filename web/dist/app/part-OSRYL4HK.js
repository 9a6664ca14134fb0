import{a as o,b as r}from"./part-UAIWLVIL.js";import"./part-6WGAZ6PF.js";import"./part-AK6M3ALI.js";import"./part-5RB7SNJA.js";export{o as Report,r as ReportMessage};
