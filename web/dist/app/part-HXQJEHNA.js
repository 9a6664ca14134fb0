import{a as o}from"./part-O6XQFMS7.js";import"./part-BY4FQDX3.js";import"./part-TQZ3DI2Q.js";export{o as words};
