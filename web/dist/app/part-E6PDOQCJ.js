import{a as o}from"./part-4IO3O7JY.js";import"./part-WW2KGBU6.js";import"./part-NHRKAORE.js";import"./part-CWM7BBNS.js";import"./part-M7QVFUNK.js";import"./part-VUORVZUD.js";export{o as Forward};
