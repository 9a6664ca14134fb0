import{a as o}from"./part-CGZOSDAZ.js";import"./part-22DNNPAY.js";import"./part-NXQ5OKCL.js";export{o as notebookOf};
