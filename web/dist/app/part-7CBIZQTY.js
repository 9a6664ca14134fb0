import{a as o}from"./part-KYNYYRTO.js";import"./part-IUAKMLMI.js";import"./part-NC2Z2G6M.js";import"./part-VUORVZUD.js";export{o as Hits};
