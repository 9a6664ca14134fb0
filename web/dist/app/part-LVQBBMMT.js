import{a as o}from"./part-MSLX5SAC.js";import"./part-EH5KDO3S.js";import"./part-AQ64BLSU.js";export{o as toggleMark};
