import{a as o}from"./part-4LEGINTT.js";import"./part-RXZAWAW4.js";import"./part-B3NDVAMI.js";import"./part-5FTC5ZT2.js";import"./part-6L5LYLWP.js";export{o as Devices};
