import{a as o}from"./part-QLPUIA7G.js";import"./part-ALEBXD2K.js";export{o as toggleMark};
