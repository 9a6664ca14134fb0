import{a as o,b as r,c as m}from"./part-GVV2LXTM.js";import"./part-EH5KDO3S.js";import"./part-AQ64BLSU.js";export{o as parse,m as plain,r as starsToBold};
