import{a as o}from"./part-NG4GE47T.js";import"./part-X5L3ZAQK.js";import"./part-TXUSBOBV.js";import"./part-ZXIX572B.js";export{o as testCalls};
