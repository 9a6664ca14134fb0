import{a as o}from"./part-VXU5K6HP.js";import"./part-NNZYFQHB.js";import"./part-ASGEF2BY.js";export{o as toggleMark};
