import{a as o,b as r,c as m}from"./part-RZKWJSQA.js";import"./part-BY4FQDX3.js";import"./part-TQZ3DI2Q.js";export{o as parse,m as plain,r as starsToBold};
