import{a as o}from"./part-OD3UQ2VM.js";import"./part-GYAA5BY5.js";import"./part-HXJUV2WA.js";import"./part-IH73QBQY.js";export{o as Hits};
