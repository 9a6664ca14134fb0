import{a as o}from"./part-2XREVV34.js";import"./part-AQZNNHW3.js";import"./part-VXPVQL2K.js";import"./part-DQSVIP3T.js";import"./part-XOIJJLRA.js";import"./part-VYY3D5XM.js";export{o as Forward};
