import{a as o,b as r}from"./part-YJ66OZE4.js";import"./part-4RBYOAQ2.js";import"./part-LY5KLCIA.js";import"./part-7WQCHH5A.js";import"./part-W7AXPRBZ.js";export{o as QrCode,r as QrDialog};
