import{a as o}from"./part-ETVK2ZIY.js";import"./part-WZPQEIK7.js";import"./part-JYKSKRBE.js";import"./part-SHUULGMB.js";import"./part-XUJAFHVL.js";export{o as Devices};
