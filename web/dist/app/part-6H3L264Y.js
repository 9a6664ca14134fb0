import{a as o}from"./part-BU4NC5AT.js";import"./part-UL43EHY4.js";import"./part-XMVJ6KHW.js";import"./part-L5YGGK2M.js";import"./part-TZPOWTS2.js";import"./part-3JGV3J2G.js";export{o as Forward};
