import{a as o}from"./part-NZOGNN7R.js";import"./part-JTR6SCGB.js";import"./part-URWCE2OM.js";import"./part-GSG5M7MV.js";export{o as Hits};
