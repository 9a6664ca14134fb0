import{a as o}from"./part-5XBW7GQW.js";import"./part-3V3IJGH6.js";import"./part-TD7ACY6H.js";import"./part-IP54ORIX.js";export{o as testCalls};
