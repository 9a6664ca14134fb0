import{a as o}from"./part-EHEJVED6.js";import"./part-CQNKY7SP.js";import"./part-IHHYLGPV.js";import"./part-REWEGHCR.js";import"./part-NE4FCR2K.js";export{o as Devices};
