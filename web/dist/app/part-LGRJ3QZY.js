import{a as o,b as r}from"./part-6YDJXSVS.js";import"./part-V5GGM4KY.js";import"./part-VRHDEPBK.js";import"./part-7PIJKIZE.js";import"./part-ORNVFLGD.js";export{o as QrCode,r as QrDialog};
