import{a as o,b as r,c as m}from"./part-ADAHZ36K.js";import"./part-BY4FQDX3.js";import"./part-TQZ3DI2Q.js";export{o as HOLDS,r as holdsIn,m as search};
