import{a as o}from"./part-UF7PZKD5.js";import"./part-YPR3TT2Z.js";import"./part-5E23FWAF.js";import"./part-HXR5N22G.js";import"./part-HSEWWJ2Z.js";export{o as Devices};
