import{a as o}from"./part-6SVA7C3S.js";import"./part-6ITUHSS4.js";import"./part-VUPFAXWT.js";import"./part-MZZJUCES.js";import"./part-7TDMUSDX.js";export{o as Devices};
