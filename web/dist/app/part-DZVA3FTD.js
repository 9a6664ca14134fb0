import{a as o}from"./part-WJPNGNTG.js";import"./part-URDMDFIM.js";import"./part-4PAGRJMW.js";import"./part-JJYPJUPP.js";import"./part-MCQ6VGBF.js";import"./part-V2W4T72U.js";export{o as Forward};
