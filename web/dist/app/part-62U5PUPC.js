import{a as o,b as r}from"./part-WOVKDKNR.js";import"./part-7QCM6UFV.js";import"./part-VNB3VFZ6.js";import"./part-7D5WLAUI.js";import"./part-F3GGP45R.js";export{o as QrCode,r as QrDialog};
