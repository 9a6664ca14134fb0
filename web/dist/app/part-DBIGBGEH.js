import{a as o,b as r}from"./part-NDQ5OHUG.js";import"./part-HDHOOR2I.js";import"./part-MWUGPN5R.js";import"./part-MRVD623A.js";import"./part-PWPSAPFT.js";export{o as QrCode,r as QrDialog};
