import{a as o}from"./part-WTZYROSB.js";import"./part-QKVQLPFM.js";import"./part-V5HVXZF6.js";import"./part-HCW7LGSX.js";export{o as Hits};
