import{a as o}from"./part-SBPR2YGG.js";import"./part-7WQCHH5A.js";import"./part-W7AXPRBZ.js";export{o as toggleMark};
