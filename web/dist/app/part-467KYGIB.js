import{a as o,b as r,c as m}from"./part-VC6WD5WT.js";import"./part-WDNPERLX.js";import"./part-K2CA4SSD.js";export{o as HOLDS,r as holdsIn,m as search};
