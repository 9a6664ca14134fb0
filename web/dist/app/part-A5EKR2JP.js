import{a as o}from"./part-SJKXGO75.js";import"./part-DRWGTGMU.js";import"./part-XF6AK5EQ.js";import"./part-7BDEGW5Y.js";import"./part-LPSXYUGR.js";import"./part-EXBL6LDN.js";export{o as Forward};
