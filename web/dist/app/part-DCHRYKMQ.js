import{a as o}from"./part-4EW4KDFP.js";import"./part-UFBXZMYP.js";import"./part-2XEBA4IX.js";import"./part-V2W4T72U.js";export{o as Hits};
