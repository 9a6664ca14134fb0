import{a as o}from"./part-YXBLEKKM.js";import"./part-X4T5KSMZ.js";import"./part-VMDAC3KU.js";import"./part-CG7DAXEW.js";import"./part-ZYLANL5W.js";import"./part-G2DOYTGT.js";export{o as Forward};
