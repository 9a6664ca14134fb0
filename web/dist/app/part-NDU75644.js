import{a as o}from"./part-M3CPQH7I.js";import"./part-FYUUY2UO.js";import"./part-7C3R2Y3G.js";import"./part-POHJDTCR.js";import"./part-DELD2KH4.js";export{o as Devices};
