import{a as o,b as r}from"./part-4FCCMTGC.js";import"./part-3LVR7HWT.js";import"./part-UNY5I3VM.js";import"./part-Z4SJTM5M.js";import"./part-NMVXSSVN.js";export{o as QrCode,r as QrDialog};
