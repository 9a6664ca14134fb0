import{a as o,b as r}from"./part-4EMWN72X.js";import"./part-OJYPXKX7.js";import"./part-VF55WJLV.js";import"./part-WDNPERLX.js";import"./part-K2CA4SSD.js";export{o as QrCode,r as QrDialog};
