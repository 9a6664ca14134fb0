import{a as o}from"./part-HPYJSROO.js";import"./part-WDNPERLX.js";import"./part-K2CA4SSD.js";export{o as toggleMark};
