import{a as o}from"./part-H43WYSUI.js";import"./part-OZ73OWUC.js";import"./part-JMQCWEIK.js";import"./part-HCWUVXUK.js";import"./part-6SFCOIBB.js";export{o as Devices};
