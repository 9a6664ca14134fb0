import{a as o}from"./part-S3YX3FXO.js";import"./part-TXTXST52.js";import"./part-A2VDNO2I.js";import"./part-B3AMS7JK.js";export{o as Hits};
