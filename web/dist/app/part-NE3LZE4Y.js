import{a as o,b as r}from"./part-UNW5A3AF.js";import"./part-PLDKZ2AP.js";import"./part-344YPTDR.js";import"./part-VZ2GHGZN.js";import"./part-W57TWSV3.js";export{o as QrCode,r as QrDialog};
