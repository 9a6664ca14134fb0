import{a as o}from"./part-B2LLLIWP.js";import"./part-3VQ6GUNK.js";import"./part-WDNPERLX.js";import"./part-K2CA4SSD.js";export{o as testCalls};
