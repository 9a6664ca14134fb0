import{a as o}from"./part-J3P3IRA3.js";import"./part-HA23ISXT.js";import"./part-ENOQOUPX.js";import"./part-NYERJPMJ.js";import"./part-IODRLFRW.js";import"./part-X6SBV6IQ.js";export{o as Forward};
