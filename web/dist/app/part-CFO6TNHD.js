import{a as o,b as r}from"./part-INIDPLL5.js";import"./part-BY4FQDX3.js";import"./part-TQZ3DI2Q.js";export{o as expireGroup,r as expireStore};
