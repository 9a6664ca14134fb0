import{e as o,f as r,g as m}from"./part-IDFJTOCF.js";import"./part-VYY3D5XM.js";export{r as setNotifications,o as showNotification,m as useNotifications};
