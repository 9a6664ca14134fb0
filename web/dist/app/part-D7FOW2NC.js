import{a as o,b as r}from"./part-MXVCPW2J.js";import"./part-5PASWPVK.js";import"./part-CJ3APRW4.js";import"./part-B52IB6VL.js";export{o as Report,r as ReportMessage};
