import{a as o}from"./part-QO3OKTGC.js";import"./part-EH5KDO3S.js";import"./part-AQ64BLSU.js";export{o as words};
