import{a as o}from"./part-GSRSSE6E.js";import"./part-RDTCRDFD.js";import"./part-PSTSKE6A.js";import"./part-7CE26OVR.js";import"./part-WKAXJJWK.js";import"./part-7B2VB42W.js";export{o as Forward};
