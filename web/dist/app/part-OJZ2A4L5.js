import{e as o,f as r,g as m}from"./part-GY7XGOWE.js";import"./part-NUKVRRCK.js";export{r as setNotifications,o as showNotification,m as useNotifications};
