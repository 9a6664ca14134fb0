import{a as o,b as r}from"./part-GTDEPYJZ.js";import"./part-3JPGRANB.js";import"./part-E6XK3NCB.js";import"./part-HCW7LGSX.js";export{o as Report,r as ReportMessage};
