import{a as o,b as r}from"./part-XJES7W5V.js";import"./part-CCKHI62M.js";import"./part-HFYHNQQG.js";import"./part-BY4FQDX3.js";import"./part-TQZ3DI2Q.js";export{o as QrCode,r as QrDialog};
