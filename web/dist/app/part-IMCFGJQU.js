import{a as o}from"./part-U3733R5T.js";import"./part-BY4FQDX3.js";import"./part-TQZ3DI2Q.js";export{o as toggleMark};
