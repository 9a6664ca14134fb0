import{a as o}from"./part-KCWZ5KCN.js";import"./part-FFTB57A2.js";import"./part-W6CPOVMM.js";import"./part-2347UJSD.js";import"./part-FAP6WGHB.js";import"./part-7BHDPV25.js";export{o as Forward};
