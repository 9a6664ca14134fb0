import{a as o}from"./part-E6N5QJRT.js";import"./part-AVRPVOTX.js";import"./part-3L6C3QXW.js";import"./part-LBDTUOWU.js";import"./part-FHP7ZHT3.js";import"./part-HCW7LGSX.js";export{o as Forward};
